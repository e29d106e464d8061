// Preloaded before libfaketime by ./cluster/hosts.
//
// libfaketime 0.9.10 shifts the deadline of every timerfd, also on the monotonic clock. Swift's Task.sleep uses one, so
// on a host that is an hour behind, a pause of a second would take an hour. This passes deadlines to the kernel as
// they are.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec *value, struct itimerspec *previous) {
    return syscall(SYS_timerfd_settime, timer, flags, value, previous);
}

// It does the same to conditions, and the log's writer would spin. A deadline before the year 2001 is a monotonic one.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    if (deadline->tv_sec < 1000000000) return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
    int (*shifting)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *) =
        dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    return shifting(condition, mutex, deadline);
}
