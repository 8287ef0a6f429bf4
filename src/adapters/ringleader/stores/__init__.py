"""Adapters for standalone servers that only hold a service's lock."""
