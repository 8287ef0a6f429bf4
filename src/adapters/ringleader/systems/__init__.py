"""The systems that ringleader ships, one in each module."""
