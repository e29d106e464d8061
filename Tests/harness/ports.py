"""The first of the 100 ports of each script, so that scripts can run side by side.

Tests/run uses 17400 to 17599, Tests/web/test-node.js 18200 to 18299, and Tests/released 18500 to 18699.
"""

MEDIA = 17300
TUS_CLIENTS = 17600
PUSH = 17700
SECURITY = 17800
ENCRYPTION = 17900
FIREFOX = 18000
CHROMIUM = 18100
# The benchmarks need a quiet machine, so each runs alone.
BENCHMARKS = 18300
SCREENSHOTS = 18400
CHROMIUM_SECOND_HALF = 18800
WEBKIT = 18900
SETTINGS = 20000
HTTPS = 20100
SETUP = 20200
PACKAGE = 20300
SIGN_UP = 20400
ACCOUNTS = 20500
SINGLE_SIGN_ON = 20600
LARGE_GROUP = 20850
