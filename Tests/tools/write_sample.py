"""Lets a release write a sample of its data, lists the contents, and checks the result with the same program."""

import datetime
import json
import subprocess

from harness import nodes
from released import releases
from released.samples import archive, first_story, opening, records_story, regions, restored
from released.samples.stage import Stage, fixed_ports
from released.samples.story import Story

# Years before any run. If a clock escapes the control of the check, the check fails at once and not years later.
START = datetime.datetime(2020, 6, 1, 12, tzinfo=datetime.UTC)
STORIES = {restored.RELEASE: restored.RestoredStory, regions.RELEASE: regions.RegionsStory}

parser = releases.argument_parser("write-sample", __doc__)
nodes.add_program(parser)
options = parser.parse_args()
sample = options.folder.resolve()
if (sample / opening.CONTENTS).exists():
    raise SystemExit(f"{sample} has a sample, which must stay as it is. Choose another folder.")

release = subprocess.run([options.roost, "--version"], capture_output=True, text=True, check=True).stdout.strip()
if nodes.is_draft(options.roost):
    raise SystemExit(f"{options.roost} is a draft. Pass the optimized build of the release.")
sample.mkdir(parents=True, exist_ok=True)
is_first = release == first_story.RELEASE

print("Writing the sample")
if release == records_story.RELEASE:
    with fixed_ports(), records_story.RecordsStory(options.roost) as story:
        contents = {"release": release, **story.play()}
        archive.pack(story.folder, sample)
elif release in STORIES:
    with fixed_ports(), STORIES[release](options.roost, START) as story:
        contents = {"release": release, **story.play()}
        archive.pack(story.folder, sample)
else:
    with fixed_ports(), Stage(options.roost, START, first_story.OPTIONS if is_first else None) as stage:
        contents = {"release": release, **(first_story.FirstStory(stage) if is_first else Story(stage)).play()}
        archive.pack(stage.folder, sample)
if release not in (first_story.RELEASE, records_story.RELEASE, *STORIES):
    print("Listing its contents")
    with fixed_ports(), opening.Copy(options.roost, sample, contents) as copy:
        contents |= dict(copy.inventory(with_browser=True))
(sample / opening.CONTENTS).write_text(json.dumps(contents, indent=2, ensure_ascii=False) + "\n", "utf-8")
# The check of release 0.1 is about what later releases make of its data.
if not is_first:
    opening.check(options.roost, sample)
