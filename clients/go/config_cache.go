package store

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

// cacheMagic starts a cache file, and names the format's version. The SHA-256 of the rest and a ConfigEntry follow.
const cacheMagic = "STORECF1"

// configCache is the file with the last accepted version of one entry. It also records that an entry does not exist.
type configCache struct {
	path    string // Empty if there is no cache.
	secrets bool
}

func newConfigCache(options ConfigOptions, namespace, group, name string) configCache {
	if options.CacheDir == "" {
		return configCache{}
	}
	// A hash is a safe file name for any entry, also on a file system that ignores case.
	hash := sha256.Sum256([]byte(namespace + "/" + group + "/" + name))
	return configCache{filepath.Join(options.CacheDir, fmt.Sprintf("%x.config", hash[:16])), options.CacheSecrets}
}

// read returns nil if no version is cached.
func (c configCache) read() (*pb.ConfigEntry, error) {
	if c.path == "" {
		return nil, nil
	}
	content, err := readFile(c.path)
	if err != nil {
		return nil, ignoreMissing(err)
	}
	if entry := decodeCache(content); entry != nil {
		return entry, nil
	}
	return nil, errors.New(c.path + " is damaged, or has a newer format")
}

func decodeCache(content []byte) *pb.ConfigEntry {
	rest, ok := bytes.CutPrefix(content, []byte(cacheMagic))
	if !ok || len(rest) < sha256.Size {
		return nil
	}
	entry, body := &pb.ConfigEntry{}, rest[sha256.Size:]
	if sha256.Sum256(body) != [sha256.Size]byte(rest) || proto.Unmarshal(body, entry) != nil {
		return nil
	}
	return entry
}

// write replaces the file atomically, so that several processes can share it. Only this user can read it.
func (c configCache) write(entry *pb.ConfigEntry) error {
	if c.path == "" {
		return nil
	}
	if entry.GetSecret() && !c.secrets {
		return ignoreMissing(os.Remove(c.path)) // An earlier version must not stand in for the secret one.
	}
	body, err := proto.Marshal(entry)
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(c.path), 0o700)); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(c.path), "*.part")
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
