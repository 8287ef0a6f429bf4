"""Single servers, which elect nothing themselves and only hold the lock of a service."""
