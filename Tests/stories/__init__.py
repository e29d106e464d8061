"""The generator of stories. Sources/Docs/Develop/Stories.md describes it."""

# Importing a step makes it known.
from .steps import accounts, closing, devices, groups, operating, restoring, sign_on, talking, theft  # noqa: F401
