"""Holding the product's time limits, which a slow machine would reach."""


def holding(path, from_ms):
    """A script for a page or a worker. The timers of at least this length that the module at this path sets do not
    fire, until `holdsTimers` is false. `heldTimers` has their functions."""
    return f"""{{
        const later = setTimeout;
        Object.assign(self, {{ holdsTimers: true, heldTimers: [] }});
        self.setTimeout = (act, ms, ...rest) => {{
            const isHeld = holdsTimers && ms >= {from_ms} && new Error().stack.split("\\n")[2]?.includes("{path}");
            if (isHeld) heldTimers.push(act);
            return later(act, isHeld ? 86_400_000 : ms, ...rest);
        }};
    }}
    undefined;"""
