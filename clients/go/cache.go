package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
)

const (
	// cacheMagic starts a cache file, and names the format's version. The SHA-256 of the rest and a message follow.
	cacheMagic = "STORECF1"
	// cacheDelay is how long a new subscription waits for the cluster before it uses the cache.
	cacheDelay = 2 * time.Second
	// offlinePeriod is how long after such a wait the next subscriptions skip theirs, unless the cluster has responded.
	offlinePeriod = 30 * time.Second
	// partPattern names a file while it is written.
	partPattern = "store-*.part"
	// abandonedAfter is the age from which such a file cannot belong to a running process that shares the directory.
	abandonedAfter = 24 * time.Hour
)

// cacheFile holds the last state of one subscription: a ConfigEntry, a ConfigSubscribeResponse or a WatchServicesResponse.
type cacheFile struct {
	path string // Empty if there is no cache.
}

func newCacheFile(directory, kind string, names ...string) cacheFile {
	if directory == "" {
		return cacheFile{}
	}
	// A hash is a safe file name for any names, also on a file system that ignores case.
	hash := sha256.Sum256([]byte(strings.Join(names, "/")))
	return cacheFile{filepath.Join(directory, fmt.Sprintf("%x.%s", hash[:16], kind))}
}

// startDelay returns how long a start waits for the cluster. An application that starts during an outage waits only once.
func (c *Client) startDelay() time.Duration {
	if since := c.waitedInVain.Load(); since != nil && time.Since(*since) < offlinePeriod && !c.links.respondedSince(*since) {
		return 0
	}
	return cacheDelay
}

// afterCacheDelay runs f early enough for the start of the stream to succeed with a cached state.
func (r *resumable) afterCacheDelay(ctx context.Context, f func()) {
	began, delay := time.Now(), min(r.client.startDelay(), r.client.timeout/2)
	if deadline, ok := ctx.Deadline(); ok {
		delay = min(delay, time.Until(deadline)/2)
	}
	r.client.spawn(func() {
		if r.client.sleep(r.ctx, delay) {
			if !isClosed(r.established) && delay > 0 {
				r.client.waitedInVain.Store(&began)
			}
			f()
		}
	})
}

// readCache reports whether the stream can start from a cached state. A damaged file counts as missing.
func (r *resumable) readCache(cache cacheFile, state proto.Message) bool {
	err := cache.read(state)
	if err == nil {
		r.client.log.Warn("store: starting from the cache", "stream", r.what)
	} else if ignoreMissing(err) != nil {
		r.client.log.Warn("store: cannot read the cache", "stream", r.what, "error", err)
	}
	return err == nil
}

// writeCache stores a state, or removes the file if the state is nil. A failure does not stop the stream.
func (r *resumable) writeCache(cache cacheFile, state proto.Message) {
	r.client.removeAbandonedFiles(cache)
	if err := cache.write(state); err != nil {
		r.client.log.Warn("store: cannot write the cache", "stream", r.what, "error", err)
	}
}

// removeAbandonedFiles removes the files of processes that exited during a write, once for each directory. These files
// only take space, so failures are ignored.
func (c *Client) removeAbandonedFiles(cache cacheFile) {
	if cache.path == "" {
		return
	}
	directory := filepath.Dir(cache.path)
	if _, done := c.sweptCaches.LoadOrStore(directory, true); done {
		return
	}
	names, _ := fs.Glob(os.DirFS(directory), partPattern)
	for _, name := range names {
		path := filepath.Join(directory, name)
		if info, err := os.Lstat(path); err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = os.Remove(path)
		}
	}
}

func (c cacheFile) read(state proto.Message) error {
	content, err := readFile(c.path)
	if err == nil && !decodeCache(content, state) {
		return errors.New(c.path + " is damaged, or has a newer format")
	}
	return err
}

func decodeCache(content []byte, state proto.Message) bool {
	rest, ok := bytes.CutPrefix(content, []byte(cacheMagic))
	if !ok || len(rest) < sha256.Size {
		return false
	}
	body := rest[sha256.Size:]
	return sha256.Sum256(body) == [sha256.Size]byte(rest) && proto.Unmarshal(body, state) == nil
}

// write replaces the file atomically, so that several processes can share it. Only this user can read it.
func (c cacheFile) write(state proto.Message) error {
	if c.path == "" {
		return nil
	}
	if state == nil {
		return ignoreMissing(os.Remove(c.path))
	}
	body, err := proto.Marshal(state)
	if len(cacheMagic)+sha256.Size+len(body) > maxFileBytes { // An earlier state must not stand in for this one.
		return errors.Join(errors.New("the state is larger than 16 MiB"), c.write(nil))
	}
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(c.path), 0o700)); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(c.path), partPattern)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	hash := sha256.Sum256(body)
	_, err = file.Write(slices.Concat([]byte(cacheMagic), hash[:], body))
	if err = cmp.Or(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), c.path)
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
