// Preloaded before libfaketime.
//
// libfaketime 0.9.10 shares its clock with child processes through a named semaphore, and adds the name to the
// environment. A Swift program then finds none of its arguments, and a killed one leaves files in /dev/shm. Without a
// semaphore, libfaketime shares nothing.
#include <errno.h>
#include <semaphore.h>

sem_t *sem_open(const char *name, int flags, ...) {
    errno = ENOSYS;
    return SEM_FAILED;
}
