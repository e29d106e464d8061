"""The arguments of the suites of this folder."""

from harness import nodes, ports

parser = nodes.argument_parser("Tests drains and rolling upgrades.", ports.DRAIN)
parser.add_argument("--long", action="store_true", help="also upgrade from release 0.2: ROOST_OLD_BIN, or a new build")
arguments, names = parser.parse_known_args()
