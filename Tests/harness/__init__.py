"""What the scripted tests, their tools and the benchmarks share."""
