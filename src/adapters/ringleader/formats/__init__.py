"""Configuration file parsers, with the rules for adapting each format to a test."""
