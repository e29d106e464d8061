"""Plays fresh or written stories with real nodes and terminals. Exits with 1 if one breaks a promise.

    ./Tests/tool stories --count 20
    ./Tests/tool stories --play 'sign_up ada europe; back_up europe; restore europe'
    ./Tests/tool stories --play "$(cat story.txt)" --shrink
"""

import random

from harness import nodes
from stories import search, step

parser = nodes.script_parser(__doc__, "./Tests/tool stories")
nodes.add_program(parser)
parser.add_argument("--play", metavar="STEPS", help="play this story instead of fresh ones")
parser.add_argument("--count", type=int, default=10, help="the number of fresh stories (default: %(default)s)")
parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="that of the first (default: random)")
parser.add_argument("--jobs", type=int, default=search.JOBS, help="stories at a time (default: %(default)s)")
parser.add_argument("--list", action="store_true", help="only print the stories")
parser.add_argument("--shrink", action="store_true", help="shorten the first story that breaks each rule")
parser.add_argument(
    "--patience", type=float, default=search.PATIENCE,
    help="seconds until something counts as stuck (default: %(default)s)")
options = parser.parse_args()

run = search.Search(options.roost, options.patience, options.shrink)
seeds = range(options.seed, options.seed + options.count)
try:
    written = [] if options.play is None else [step.read(options.play)]
except ValueError as error:
    parser.error(str(error))
if options.jobs < 1:
    parser.error("--jobs must be at least 1")

if options.list:
    print("\n".join("; ".join(map(str, story)) for story in written or map(run.invent, seeds)))
    raise SystemExit

failures = 0
plays = [("story", story, run.play("story", story, is_written=True)) for story in written]
for name, story, failure in plays or run.play_fresh(seeds, options.jobs):
    failures += bool(failure)
    print(f"{name} fails:\n{failure}" if failure else f"{name} passes: {'; '.join(map(str, story))}", flush=True)
if options.play is None:
    print(f"{run.pairs}\n{failures} of {options.count} stories have failed.")
raise SystemExit(bool(failures))
