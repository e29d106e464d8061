"""The fixtures that every test can use."""

pytest_plugins = ["harness.fixtures", "web.app.fixtures"]
