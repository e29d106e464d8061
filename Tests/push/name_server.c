// Preloaded into nodes, this gives the answers of hostile name servers.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **result) {
    static _Atomic int lookups;
    if (host && !strcmp(host, "silent.test")) sleep(600);
    if (host && !strcmp(host, "rebinding.test")) host = lookups++ ? "127.0.0.2" : "127.0.0.1";
    __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
    return real(host, service, hints, result);
}
