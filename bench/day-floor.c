// The system calls of `./bench/run mixed` and nothing else: an estimate of the least CPU time that a server needs.
//
// A node reads frames of a fixed layout, syncs each message before `sent`, and passes it on. It parses no protocol,
// keeps no mailbox and encrypts nothing. Nobody goes offline or watches presence. `./bench/compare --day` runs it.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <math.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { PEOPLE = 100, NODES_MAX = 3, BODY_BYTES = 200, BUFFER_BYTES = 1 << 16, LOG_BYTES = 1 << 26 };
enum Kind { MESSAGE, STORED, SENT, ACK, RECEIPT, TYPING };

// Roost's own pauses, in seconds: between two polls, and before acks go to the other nodes.
static const double POLL_PAUSE = 0.004, ACK_PAUSE = 0.02;

// A frame from `author` to the people `first` to `first + count - 1`. A MESSAGE has a body after it.
struct Frame {
    uint8_t kind, author, first, count;
};

struct Socket {
    int descriptor, unread, unwritten, isUrgent;
    char in[BUFFER_BYTES], out[BUFFER_BYTES];
};

static int nodeCount;
// The two ends of each person's connection, and each node's end of its link to each other node.
static struct Socket clients[PEOPLE], sessions[PEOPLE], links[NODES_MAX][NODES_MAX];

static long checked(long result, const char *call) {
    if (result >= 0) return result;
    perror(call);
    exit(1);
}

static double seconds(clockid_t clock) {
    struct timespec time;
    checked(clock_gettime(clock, &time), "clock_gettime");
    return time.tv_sec + time.tv_nsec / 1e9;
}

static double now(void) { return seconds(CLOCK_MONOTONIC); }

static int lengthOf(struct Frame frame) { return sizeof frame + (frame.kind == MESSAGE ? BODY_BYTES : 0); }

static void connectPair(struct Socket *one, struct Socket *other) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    checked(bind(listener, &address, length), "bind");
    checked(listen(listener, 1), "listen");
    getsockname(listener, &address, &length);
    one->descriptor = socket(AF_INET, SOCK_STREAM, 0);
    checked(connect(one->descriptor, &address, length), "connect");
    other->descriptor = checked(accept(listener, NULL, NULL), "accept");
    setsockopt(one->descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    setsockopt(other->descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    close(listener);
}

static void watch(int poller, struct Socket *socket) {
    struct epoll_event event = {EPOLLIN, {.ptr = socket}};
    checked(epoll_ctl(poller, EPOLL_CTL_ADD, socket->descriptor, &event), "epoll_ctl");
}

static void flush(struct Socket *socket) {
    if (socket->unwritten > 0) checked(write(socket->descriptor, socket->out, socket->unwritten), "write");
    socket->unwritten = socket->isUrgent = 0;
}

static void put(struct Socket *socket, struct Frame frame) {
    if (socket->unwritten + lengthOf(frame) > BUFFER_BYTES) flush(socket);
    memcpy(socket->out + socket->unwritten, &frame, sizeof frame);
    socket->unwritten += lengthOf(frame);
    socket->isUrgent |= frame.kind != ACK;
}

static void take(struct Socket *socket, void (*handle)(struct Socket *, struct Frame)) {
    int done = 0;
    int room = BUFFER_BYTES - socket->unread;
    socket->unread += checked(read(socket->descriptor, socket->in + socket->unread, room), "read");
    for (struct Frame frame; socket->unread - done >= (int)sizeof frame; done += lengthOf(frame)) {
        memcpy(&frame, socket->in + done, sizeof frame);
        if (socket->unread - done < lengthOf(frame)) break;
        handle(socket, frame);
    }
    memmove(socket->in, socket->in + done, socket->unread -= done);
}

// MARK: A node

static int node, unloggedBytes, needsSync, hasAcks;

static void tell(int person, struct Frame frame) {
    if (person % nodeCount == node) put(&sessions[person], frame);
}

static void nodeReceived(struct Socket *socket, struct Frame frame) {
    int isFromClient = socket >= sessions && socket < sessions + PEOPLE, gateway = frame.author % nodeCount;
    for (int peer = 0; isFromClient && peer < nodeCount; peer++) {
        int isWanted = frame.kind != TYPING || frame.count > 1 || frame.first % nodeCount == peer;
        if (peer != node && isWanted) put(&links[node][peer], frame);
    }
    if (frame.kind == MESSAGE || frame.kind == ACK) unloggedBytes += lengthOf(frame);
    if (frame.kind == MESSAGE || frame.kind == TYPING) {
        for (int person = frame.first; person < frame.first + frame.count; person++) tell(person, frame);
    }
    if (frame.kind == MESSAGE) {
        needsSync = 1;
        // One more copy makes a majority, so only one peer answers.
        if (nodeCount == 1) tell(frame.author, (struct Frame){SENT});
        else if (node == (gateway + 1) % nodeCount) put(&links[node][gateway], (struct Frame){STORED, frame.author});
    }
    if (frame.kind == STORED) tell(frame.author, (struct Frame){SENT});
    if (frame.kind == ACK) {
        hasAcks |= isFromClient && nodeCount > 1;
        // The author of a message to a group gets no receipts.
        if (frame.count == 1) tell(frame.author, (struct Frame){RECEIPT});
    }
}

// Syncs on the loop, into blocks that the file already has: that saves a thread's wake-ups and the journal.
static void serve(const char *directory) {
    static char zeros[1 << 20];
    int poller = epoll_create1(0), log = checked(open(directory, O_TMPFILE | O_WRONLY, 0600), directory);
    for (int done = 0; done < LOG_BYTES; done += sizeof zeros) checked(write(log, zeros, sizeof zeros), "write");
    checked(fsync(log), "fsync");
    lseek(log, 0, SEEK_SET);
    for (int person = node; person < PEOPLE; person += nodeCount) watch(poller, &sessions[person]);
    for (int peer = 0; peer < nodeCount; peer++) {
        if (peer != node) watch(poller, &links[node][peer]);
    }
    for (double acksDue = INFINITY;;) {
        struct epoll_event events[PEOPLE];
        int count = epoll_wait(poller, events, PEOPLE, hasAcks ? fmax(0, ceil((acksDue - now()) * 1000)) : -1);
        for (int index = 0; index < count; index++) take(events[index].data.ptr, nodeReceived);
        if (hasAcks) acksDue = fmin(acksDue, now() + ACK_PAUSE);
        if (needsSync) {
            checked(write(log, zeros, unloggedBytes % sizeof zeros), "write");
            checked(fdatasync(log), "fdatasync");
            unloggedBytes = needsSync = 0;
        }
        int areAcksDue = now() >= acksDue;
        hasAcks = 0;
        for (int peer = 0; peer < nodeCount; peer++) {
            if (areAcksDue || links[node][peer].isUrgent) flush(&links[node][peer]);
            hasAcks |= links[node][peer].unwritten > 0;
        }
        if (!hasAcks) acksDue = INFINITY;
        for (int person = node; person < PEOPLE; person += nodeCount) flush(&sessions[person]);
        // Several frames at once mean that more will follow.
        if (count > 1) usleep(POLL_PAUSE * 1e6);
    }
}

// MARK: The people, with the shares of MixedWorkload

static long messages, confirmed, deliveries, deliveriesDue;
static double readAt[PEOPLE];
static struct Socket unsentReads[PEOPLE];

static void personReceived(struct Socket *socket, struct Frame frame) {
    int person = socket - clients;
    confirmed += frame.kind == SENT;
    if (frame.kind != MESSAGE) return;
    deliveries++;
    frame.kind = ACK;
    put(socket, frame);
    if (frame.author == person || drand48() >= 0.7) return;
    put(&unsentReads[person], frame);
    if (readAt[person] == 0) readAt[person] = now() + 0.2 + 1.8 * drand48();
}

static void writeMessage(void) {
    int author = lrand48() % PEOPLE, share = lrand48() % 100;
    struct Frame frame = {MESSAGE, author, 0, PEOPLE};
    if (share < 95) frame = (struct Frame){MESSAGE, author, author / 10 * 10, 10};
    if (share < 80) frame = (struct Frame){MESSAGE, author, (author + 1 + lrand48() % (PEOPLE - 1)) % PEOPLE, 1};
    put(&clients[author], frame);
    messages++;
    deliveriesDue += frame.count;
}

// Large groups get no typing notices.
static void type(void) {
    int author = lrand48() % PEOPLE, share = lrand48() % 100;
    if (share < 80) put(&clients[author], (struct Frame){TYPING, author, lrand48() % PEOPLE, 1});
    else if (share < 95) put(&clients[author], (struct Frame){TYPING, author, author / 10 * 10, 10});
}

static void chat(double rate, double duration) {
    int poller = epoll_create1(0);
    for (int person = 0; person < PEOPLE; person++) {
        watch(poller, &clients[person]);
        unsentReads[person].descriptor = clients[person].descriptor;
    }
    for (double next = now(), end = next + duration; now() < end + 0.5;) {
        struct epoll_event events[PEOPLE];
        int count = epoll_wait(poller, events, PEOPLE, 2);
        for (int index = 0; index < count; index++) take(events[index].data.ptr, personReceived);
        // For ten messages there are three typing notices.
        for (; next < fmin(now(), end); next -= log(1 - drand48()) / (1.3 * rate)) {
            if (drand48() < 1 / 1.3) writeMessage();
            else type();
        }
        for (int person = 0; person < PEOPLE; person++) {
            flush(&clients[person]);
            if (readAt[person] == 0 || now() < readAt[person]) continue;
            flush(&unsentReads[person]);
            readAt[person] = 0;
        }
    }
}

static double cpuSeconds(const pid_t *processes) {
    double sum = 0;
    for (int index = 0; index < nodeCount; index++) {
        clockid_t clock;
        clock_getcpuclockid(processes[index], &clock);
        sum += seconds(clock);
    }
    return sum;
}

int main(int count, char **arguments) {
    nodeCount = count == 5 ? atoi(arguments[1]) : 0;
    if (nodeCount != 1 && nodeCount != 3) {
        fputs("Usage: day-floor 1|3 RATE SECONDS DIRECTORY\n", stderr);
        return 64;
    }
    pid_t processes[NODES_MAX];
    for (int person = 0; person < PEOPLE; person++) connectPair(&clients[person], &sessions[person]);
    for (int one = 0; one < nodeCount; one++) {
        for (int other = 0; other < one; other++) connectPair(&links[one][other], &links[other][one]);
    }
    for (node = 0; node < nodeCount; node++) {
        processes[node] = checked(fork(), "fork");
        if (processes[node] != 0) continue;
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        serve(arguments[4]);
    }
    // The nodes prepare their logs.
    sleep(3);
    double before = cpuSeconds(processes);
    chat(atof(arguments[2]), atof(arguments[3]));
    double microseconds = (cpuSeconds(processes) - before) * 1e6 / deliveries;
    printf("%d node(s), %s messages/s: %.0f µs a delivery\n", nodeCount, arguments[2], microseconds);
    if (confirmed == messages && deliveries == deliveriesDue) return 0;
    fputs("Not all messages arrived in time: repeat the run on a quiet machine\n", stderr);
    return 1;
}
