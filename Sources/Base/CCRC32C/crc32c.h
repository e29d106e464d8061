// CRC-32C by the processor's own instruction, which Swift has no name for. Pure functions of their arguments.
#pragma once
#include <stddef.h>
#include <stdint.h>

#if defined(__x86_64__)
#include <cpuid.h>

// Whether roost_crc32c_update may be called: SSE 4.2 is there.
static inline int roost_crc32c_is_available(void) {
    unsigned int a, b, c, d;
    return __get_cpuid(1, &a, &b, &c, &d) && (c & bit_SSE4_2);
}

// Goes on with a checksum, eight bytes a step; neither the first value nor the last is inverted here.
static inline __attribute__((target("sse4.2"))) uint32_t roost_crc32c_update(uint32_t crc, const void *bytes, size_t count) {
    const unsigned char *next = bytes;
    uint64_t wide = crc;
    for (; count >= 8; count -= 8, next += 8) {
        uint64_t word;
        __builtin_memcpy(&word, next, 8);
        wide = __builtin_ia32_crc32di(wide, word);
    }
    crc = (uint32_t)wide;
    for (; count > 0; count--, next++) crc = __builtin_ia32_crc32qi(crc, *next);
    return crc;
}
#else
static inline int roost_crc32c_is_available(void) { return 0; }
static inline uint32_t roost_crc32c_update(uint32_t crc, const void *bytes, size_t count) { return crc; }
#endif
