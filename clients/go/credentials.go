package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

const (
	maxFileBytes        = 16 << 20
	maxTokenBytes       = 48 << 10
	tokenReloadInterval = time.Second
)

func transportCredentials(s *settings) (credentials.TransportCredentials, error) {
	ca, name, cert, key := s.get("STORE_CA"), s.get("STORE_SERVER_NAME"), s.get("STORE_CERT"), s.get("STORE_KEY")
	if key != "" && cert == "" {
		return nil, errorf(ErrInvalidArgument, "STORE_KEY is set without STORE_CERT; set both")
	}
	if ca == "" && name == "" && cert == "" {
		return plaintext{insecure.NewCredentials()}, nil
	}
	if strings.Contains(ca+cert+key, "-----BEGIN") { // The error for a missing file would quote the private key.
		return nil, errorf(ErrInvalidArgument, "STORE_CA, STORE_CERT and STORE_KEY take file names, not PEM text")
	}
	load := func() (credentials.TransportCredentials, error) { return loadTLS(ca, name, cert, key) }
	first, err := load()
	if isPipe(ca) || isPipe(cert) || isPipe(key) {
		return first, err
	}
	return reloadingTLS{first, load}, err
}

// reloadingTLS reads the files again for each connection, so that certificates and CAs can be rotated.
type reloadingTLS struct {
	credentials.TransportCredentials
	load func() (credentials.TransportCredentials, error)
}

func (r reloadingTLS) Clone() credentials.TransportCredentials { return r }

func (r reloadingTLS) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	current, err := r.load()
	if err != nil {
		current = r.TransportCredentials // The files are being replaced, or were only there for the start.
	}
	return current.ClientHandshake(ctx, authority, raw)
}

func loadTLS(ca, name, cert, key string) (credentials.TransportCredentials, error) {
	config := &tls.Config{ServerName: name, MinVersion: tls.VersionTLS12}
	if ca != "" && ca != "system" {
		pem, err := readFile(ca)
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_CA: %v", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, invalid("STORE_CA", ca, "a file with PEM certificates")
		}
	}
	if cert != "" {
		pair, err := loadCertificate(cert, cmp.Or(key, cert))
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_CERT and STORE_KEY: %v", err)
		}
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return credentials.NewTLS(config), nil
}

func loadCertificate(certFile, keyFile string) (tls.Certificate, error) {
	cert, certErr := readFile(certFile)
	key, keyErr := readFile(keyFile)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}

// isPipe reports whether the file can be read only once.
func isPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular()
}

// readFile reads a file of limited size, without its byte order mark.
func readFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	if len(content) > maxFileBytes {
		return nil, errors.New(path + " is larger than 16 MiB")
	}
	return bytes.TrimPrefix(content, []byte("\ufeff")), err
}

// tokenSource adds the bearer token to every call. It implements credentials.PerRPCCredentials.
type tokenSource struct {
	file   string                      // Empty if the token cannot change.
	loaded atomic.Pointer[loadedToken] // fmt does not follow this pointer, so it never prints the token.
}

type loadedToken struct {
	value   string
	headers map[string]string
	at      time.Time
}

func newTokenSource(setting string) (*tokenSource, error) {
	t := &tokenSource{}
	value, source := setting, "STORE_TOKEN"
	if file, ok := strings.CutPrefix(setting, "@"); ok {
		content, err := readFile(file)
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_TOKEN: %v", err)
		}
		value, source = string(bytes.TrimSpace(content)), "the token file "+file
		if !isPipe(file) {
			t.file = file
		}
	}
	if setting != "" && !validToken(value) {
		return nil, errorf(ErrInvalidArgument, "%s has no token (expected: one line of 1 to %d ASCII characters, not UTF-16)", source, maxTokenBytes)
	}
	t.loaded.Store(newLoadedToken(value))
	return t, nil
}

func validToken(token string) bool {
	return token != "" && len(token) <= maxTokenBytes &&
		!strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' })
}

func newLoadedToken(value string) *loadedToken {
	token := &loadedToken{value: value, at: time.Now()}
	if value != "" {
		token.headers = map[string]string{"authorization": "Bearer " + value}
	}
	return token
}

// get returns a token that was read at most maxAge ago. While the file is missing or empty, that is the last one.
func (t *tokenSource) get(maxAge time.Duration) *loadedToken {
	for {
		last := t.loaded.Load()
		if t.file == "" || time.Since(last.at) < maxAge {
			return last
		}
		content, err := readFile(t.file)
		value := string(bytes.TrimSpace(content))
		if err != nil || !validToken(value) {
			value = last.value
		}
		if next := newLoadedToken(value); t.loaded.CompareAndSwap(last, next) {
			return next
		}
	}
}

func (t *tokenSource) current() string { return t.get(tokenReloadInterval).value }

// replaces reports whether err refuses a token that has since been replaced, so that a retry can succeed.
func (t *tokenSource) replaces(used string, err *Error) bool {
	return err.Code == ErrUnauthenticated && t.get(0).value != used
}

// tokenKey is the context key of the token that a call must use instead of the current one.
type tokenKey struct{}

func (t *tokenSource) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if token, ok := ctx.Value(tokenKey{}).(*loadedToken); ok {
		return token.headers, nil
	}
	return t.get(tokenReloadInterval).headers, nil
}

func (t *tokenSource) RequireTransportSecurity() bool { return false }
