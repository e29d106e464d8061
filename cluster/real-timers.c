// Preloaded before libfaketime by ./cluster/hosts.
//
// libfaketime 0.9.10 shifts the deadline of every timerfd, also on the monotonic clock. Swift's Task.sleep uses one, so
// on a host that is an hour behind, a pause of a second would take an hour. This passes deadlines to the kernel as
// they are.
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec *value, struct itimerspec *previous) {
    return syscall(SYS_timerfd_settime, timer, flags, value, previous);
}
