/*
 * A library that is preloaded into a node to shift its wall clock and to delay, block, fail or skip its syncs. The test harness
 * controls it through a shared memory-mapped file of 8-byte fields. As in a real clock jump, monotonic clocks are not affected.
 *
 * It also records which writes the node has synced. A client puts a marker "durable:NUMBER;" into a value; when a sync of the
 * Raft log that covers the marker has succeeded, the byte with that number is set in the mapped file.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define HEADER_BYTES 4096
#define MARKERS (4 << 20)
#define MARKER "durable:"

struct control {
    volatile int64_t offset_ns;  /* added to the wall clock */
    volatile int64_t strobe_ns;  /* if not 0, the offset applies in every other interval of this length */
    volatile int64_t delay_ns;   /* added to each sync */
    volatile int64_t errors;     /* the number of syncs that will fail */
    volatile int64_t lie;        /* if not 0, syncs report success and do nothing */
    volatile int64_t hang;       /* syncs block until this is 0 */
    volatile int64_t shifted;    /* this and the following fields are counters */
    volatile int64_t delayed;
    volatile int64_t failed;
    volatile int64_t lied;
};

static struct control *control;
static int (*real_clock)(clockid_t, struct timespec *);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);

__attribute__((constructor)) static void attach(void) {
    const char *path = getenv("STORE_JEPSEN_SHIM");
    real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    real_fsync = dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    if (path != NULL) {
        int fd = open(path, O_RDWR);
        if (fd >= 0) {
            void *mapped = mmap(NULL, HEADER_BYTES + MARKERS, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
            close(fd);
            if (mapped != MAP_FAILED) control = mapped;
        }
    }
}

static int64_t offset(void) {
    struct timespec now;
    if (control == NULL || control->offset_ns == 0) return 0;
    if (control->strobe_ns > 0) {
        real_clock(CLOCK_MONOTONIC, &now);
        int64_t ns = (int64_t) now.tv_sec * 1000000000LL + now.tv_nsec;
        if ((ns / control->strobe_ns) % 2 == 0) return 0;
    }
    __sync_fetch_and_add(&control->shifted, 1);
    return control->offset_ns;
}

int clock_gettime(clockid_t id, struct timespec *out) {
    if (real_clock == NULL) real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real_clock(id, out);
    if (result == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE)) {
        int64_t moved = offset();
        if (moved != 0) {
            int64_t ns = (int64_t) out->tv_sec * 1000000000LL + out->tv_nsec + moved;
            out->tv_sec = ns / 1000000000LL;
            out->tv_nsec = ns % 1000000000LL;
        }
    }
    return result;
}

int gettimeofday(struct timeval *restrict out, void *restrict zone) {
    struct timespec now;
    (void) zone;
    int result = clock_gettime(CLOCK_REALTIME, &now);
    if (result == 0 && out != NULL) {
        out->tv_sec = now.tv_sec;
        out->tv_usec = now.tv_nsec / 1000;
    }
    return result;
}

time_t time(time_t *out) {
    struct timespec now;
    if (clock_gettime(CLOCK_REALTIME, &now) != 0) return (time_t) -1;
    if (out != NULL) *out = now.tv_sec;
    return now.tv_sec;
}

/* The part of an open Raft log segment that a sync is about to cover, as a string; NULL for any other file. */
static char *unsynced_log(int fd, size_t *length) {
    static __thread ino_t last_file;
    static __thread off_t last_end;
    char link[64], path[4096] = "";
    struct stat file;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) <= 0 || !strstr(path, "/log_inprogress_") || fstat(fd, &file) != 0) return NULL;
    /* The log's writer syncs up to its position. A sync through a fresh descriptor covers the whole file. */
    off_t end = lseek(fd, 0, SEEK_CUR);
    off_t start = file.st_ino == last_file && last_end <= end ? last_end : 0;
    if (end <= 0) end = file.st_size;
    last_file = file.st_ino;
    last_end = end;
    char *bytes = calloc(end - start + 1, 1);
    ssize_t count = bytes == NULL ? -1 : pread(fd, bytes, end - start, start);
    *length = count < 0 ? 0 : count;
    return bytes;
}

static void record_markers(char *bytes, size_t length) {
    char *end = bytes + length;
    for (char *at = bytes; (at = memmem(at, end - at, MARKER, strlen(MARKER))) != NULL;) {
        long number = strtol(at + strlen(MARKER), &at, 10);
        if (*at == ';' && number >= 0 && number < MARKERS) ((volatile char *) control)[HEADER_BYTES + number] = 1;
    }
}

static int sync_and_record(int (*real)(int), int fd) {
    size_t length = 0;
    char *bytes = unsynced_log(fd, &length);
    int result = real(fd);
    int error = errno;
    if (result == 0 && bytes != NULL) record_markers(bytes, length);
    free(bytes);
    errno = error;
    return result;
}

static int synced(int (*real)(int), int fd) {
    if (control != NULL) {
        if (control->hang != 0) {
            struct timespec poll = {0, 10000000};
            __sync_fetch_and_add(&control->delayed, 1);
            while (control->hang != 0) nanosleep(&poll, NULL);
        }
        int64_t delay = control->delay_ns;
        if (delay > 0) {
            struct timespec pause = {delay / 1000000000LL, delay % 1000000000LL};
            __sync_fetch_and_add(&control->delayed, 1);
            nanosleep(&pause, NULL);
        }
        int64_t left = control->errors;
        while (left > 0) {
            if (__sync_bool_compare_and_swap(&control->errors, left, left - 1)) {
                __sync_fetch_and_add(&control->failed, 1);
                errno = EIO;
                return -1;
            }
            left = control->errors;
        }
        if (control->lie != 0) {
            __sync_fetch_and_add(&control->lied, 1);
            return 0;
        }
        return sync_and_record(real, fd);
    }
    return real(fd);
}

int fsync(int fd) { return synced(real_fsync, fd); }

int fdatasync(int fd) { return synced(real_fdatasync, fd); }
