"""The fixtures for browsers."""
