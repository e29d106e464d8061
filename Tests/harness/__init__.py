"""What the Python checks and benchmarks share.

Python looks for packages beside the script that it runs. So each folder of scripts has a symbolic link `harness` to
this folder, and its scripts run from any directory without an installation.
"""
