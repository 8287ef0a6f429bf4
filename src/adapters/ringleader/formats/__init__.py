"""The readers of configuration files, each with the rules for what is changed in its files."""
