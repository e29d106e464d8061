"""The generator of stories. Sources/Docs/Develop/Stories.md describes it."""

# Importing a step makes it known.
from .steps import (  # noqa: F401
    accounts, closing, devices, groups, keeping, operating, restoring, sign_on, talking, theft)
