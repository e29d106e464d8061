"""Writes and checks the data that a release has stored."""
