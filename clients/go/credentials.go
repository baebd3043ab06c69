package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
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
		first, err := loadCertificate(cert, cmp.Or(key, cert))
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_CERT and STORE_KEY: %v", err)
		}
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			if renewed, err := loadCertificate(cert, cmp.Or(key, cert)); err == nil {
				return &renewed, nil
			}
			return &first, nil // The files are probably being replaced.
		}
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
	value := setting
	if file, ok := strings.CutPrefix(setting, "@"); ok {
		content, err := readFile(file)
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_TOKEN: %v", err)
		}
		value = string(bytes.TrimSpace(content))
		if info, err := os.Stat(file); err != nil || info.Mode().IsRegular() { // A pipe can be read only once.
			t.file = file
		}
	}
	if setting != "" && !validToken(value) {
		return nil, errorf(ErrInvalidArgument, "STORE_TOKEN: no token (expected: 1 to %d ASCII characters without spaces)", maxTokenBytes)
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

func (t *tokenSource) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return t.get(tokenReloadInterval).headers, nil
}

func (t *tokenSource) RequireTransportSecurity() bool { return false }
