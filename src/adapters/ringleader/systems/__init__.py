"""The built-in adapters, one per module."""
