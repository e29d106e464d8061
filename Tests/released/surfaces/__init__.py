"""Lists what programs, scripts and operators can rely on in a build. Each list is a set of lines."""
