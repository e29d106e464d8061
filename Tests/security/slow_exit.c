// Preloaded into a node, this holds the process after its exit handlers until it has checked the file WATCHED_FILE.

#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

__attribute__((destructor)) static void hold(void) {
    struct inotify_event event;
    int events = inotify_init();
    // The kernel merges equal events that follow each other, so this watches two kinds.
    if (inotify_add_watch(events, getenv("WATCHED_FILE"), IN_OPEN | IN_CLOSE) < 0) _exit(1);
    // The first check is over when the second one opens the file.
    for (int opened = 0; opened < 2; opened += (event.mask & IN_OPEN) != 0) {
        if (read(events, &event, sizeof event) != sizeof event) _exit(1);
    }
    fputs("the file was checked during the exit\n", stderr);
}
