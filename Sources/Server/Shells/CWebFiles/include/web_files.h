// The browser client in Sources/Web, compiled into the program.
#pragma once
#include <stddef.h>

struct roost_web_file {
    // The path below Sources/Web, such as /screens/main.js.
    const char *_Nonnull path;
    const unsigned char *_Nonnull bytes;
    size_t size;
};

// The file at an index that counts from 0; NULL after the last.
const struct roost_web_file *_Nullable roost_web_file(size_t index);
