package store

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const maxFileBytes = 16 << 20

// tlsSource has the newest valid version of the TLS settings.
type tlsSource struct {
	name                 string // Names the client certificate in errors.
	certificateCanChange bool
	files                *tlsFiles // Nil if no file is read again.
	version              atomic.Pointer[tlsVersion]
	reloading            sync.Mutex
}

// tlsVersion is immutable, and identified by its address.
type tlsVersion struct {
	config   *tls.Config
	contents [3][]byte // Of the CA, certificate and key files.
	callback bool      // The application chooses the certificate in each handshake.
}

type tlsFiles struct{ ca, cert, key, serverName string }

func newTLSSource(s *settings) (*tlsSource, error) {
	if s.tlsConfig != nil {
		callback := s.tlsConfig.GetClientCertificate != nil
		source := &tlsSource{name: "the client certificate of WithTLSConfig", certificateCanChange: callback}
		source.version.Store(&tlsVersion{config: s.tlsConfig, callback: callback})
		return source, nil
	}
	f := &tlsFiles{s.get("STORE_CA"), s.get("STORE_CERT"), s.get("STORE_KEY"), s.get("STORE_SERVER_NAME")}
	switch {
	case f.key != "" && f.cert == "":
		return nil, errorf(ErrInvalidArgument, "STORE_KEY is set without STORE_CERT; set both")
	case *f == tlsFiles{}:
		return &tlsSource{}, nil
	case strings.Contains(f.ca+f.cert+f.key, "-----BEGIN"): // The error for a missing file would quote the private key.
		return nil, errorf(ErrInvalidArgument, "STORE_CA, STORE_CERT and STORE_KEY take file names, not PEM text")
	case f.ca == "system":
		f.ca = ""
	}
	f.key = cmp.Or(f.key, f.cert)
	contents, err := f.read()
	if err != nil {
		return nil, err
	}
	first, err := f.parse(contents)
	source := &tlsSource{name: "the client certificate " + f.cert}
	source.version.Store(first)
	if f.ca+f.cert != "" && !isPipe(f.ca) && !isPipe(f.cert) && !isPipe(f.key) {
		source.files, source.certificateCanChange = f, f.cert != ""
	}
	return source, err
}

// current returns nil for plaintext.
func (t *tlsSource) current() *tlsVersion { return t.version.Load() }

// reload ignores files that are missing, half-written or mismatched. They are being replaced, or were only there for
// the start.
func (t *tlsSource) reload() {
	if t.files == nil {
		return
	}
	t.reloading.Lock()
	defer t.reloading.Unlock()
	contents, err := t.files.read()
	if err != nil || slices.EqualFunc(contents[:], t.current().contents[:], bytes.Equal) || slices.ContainsFunc(contents[:], endsWithinBlock) {
		return
	}
	if next, err := t.files.parse(contents); err == nil {
		t.version.Store(next)
	}
}

func endsWithinBlock(content []byte) bool {
	for {
		block, rest := pem.Decode(content)
		if block == nil {
			return bytes.Contains(content, []byte("-----BEGIN"))
		}
		content = rest
	}
}

func (f *tlsFiles) read() (contents [3][]byte, err error) {
	const pair = "STORE_CERT and STORE_KEY"
	for i, path := range []string{f.ca, f.cert, f.key} {
		if path == "" {
			continue
		}
		if contents[i], err = readFile(path); err != nil {
			return contents, errorf(ErrInvalidArgument, "%s: %v", []string{"STORE_CA", pair, pair}[i], err)
		}
	}
	return contents, nil
}

func (f *tlsFiles) parse(contents [3][]byte) (*tlsVersion, error) {
	config := &tls.Config{ServerName: f.serverName, MinVersion: tls.VersionTLS12}
	if f.ca != "" {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(contents[0]) {
			return nil, invalid("STORE_CA", f.ca, "a file with PEM certificates")
		}
	}
	if f.cert != "" {
		pair, err := tls.X509KeyPair(contents[1], contents[2])
		if err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_CERT and STORE_KEY: %v", err)
		}
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return &tlsVersion{config: config, contents: contents}, nil
}

// clientCertificate is the certificate of a link. It is empty if the client has none.
type clientCertificate struct {
	pair     *tls.Certificate
	identity string // The names from which a member derives the principal. A renewal keeps them.
	expires  time.Time
	renewAt  time.Time // When to ask the application's callback again; zero if there is none.
}

// choose selects a certificate as crypto/tls does.
func (v *tlsVersion) choose(request *tls.CertificateRequestInfo) (chosen *clientCertificate, err error) {
	chosen = &clientCertificate{pair: &tls.Certificate{}}
	supported := func(pair tls.Certificate) bool { return request.SupportsCertificate(&pair) == nil }
	if v.config.GetClientCertificate != nil {
		if chosen.pair, err = v.config.GetClientCertificate(request); err != nil || chosen.pair == nil {
			return nil, cmp.Or(err, errors.New("GetClientCertificate returned nil"))
		}
	} else if i := slices.IndexFunc(v.config.Certificates, supported); i >= 0 {
		chosen.pair = &v.config.Certificates[i]
	}
	if len(chosen.pair.Certificate) == 0 {
		return chosen, nil
	}
	leaf, err := x509.ParseCertificate(chosen.pair.Certificate[0])
	if err != nil {
		return nil, err
	}
	chosen.identity = fmt.Sprintf("%q %q %q %q", leaf.Subject.CommonName, leaf.DNSNames, leaf.EmailAddresses, leaf.URIs)
	if chosen.expires = leaf.NotAfter; v.callback {
		chosen.renewAt = time.Now().Add(time.Until(leaf.NotAfter) / 2)
	}
	return chosen, nil
}

func (c *clientCertificate) expired() bool { return c != nil && hasPassed(c.expires) }

func (c *clientCertificate) due() bool { return c != nil && hasPassed(c.renewAt) }

// hasPassed treats the zero time as never.
func hasPassed(t time.Time) bool { return !t.IsZero() && !time.Now().Before(t) }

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
