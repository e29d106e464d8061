// Preloaded before libfaketime by ./cluster/hosts.
//
// libfaketime 0.9.10 shifts the deadline of every timerfd, also on the monotonic clock. Swift's Task.sleep uses one, so
// on a host that is an hour behind, a pause of a second would take an hour. This passes deadlines to the kernel as
// they are.
#define _GNU_SOURCE
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec *value, struct itimerspec *previous) {
    return syscall(SYS_timerfd_settime, timer, flags, value, previous);
}

// It does the same to conditions, and the log's writer would spin. A deadline before the year 2001 is a monotonic one.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    struct timespec end = *deadline;
    if (end.tv_sec >= 1000000000) {
        struct timespec wall, now;
        clock_gettime(CLOCK_REALTIME, &wall);
        clock_gettime(CLOCK_MONOTONIC, &now);
        long nanoseconds = end.tv_nsec - wall.tv_nsec + now.tv_nsec + 1000000000;
        end.tv_sec += now.tv_sec - wall.tv_sec + nanoseconds / 1000000000 - 1;
        end.tv_nsec = nanoseconds % 1000000000;
    }
    return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &end);
}
