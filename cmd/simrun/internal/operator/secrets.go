package operator

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"trial/host/clientfile"
	"trial/internal/file/atomicfile"
	"trial/internal/file/textfile"
	"trial/sim/strimzi"
)

// secretsFolder has what Strimzi's operators put into Secrets, with the same names of the keys, and the
// configs for clients. Its files are the source of generated passwords at the next start.
type secretsFolder struct {
	dir       string // absolute; empty if there is none
	temporary bool
	source    string // the folder of --from, which is only read; empty without --from
	tls       string // serve.Config.TLS, which has the authority and the certificates of users
}

// open chooses the folder. It creates it only if it is needed.
func (f *secretsFolder) open(data, from string, needed bool) (err error) {
	if first, _, _ := strings.Cut(from, ","); from != "" {
		f.source = filepath.Join(strings.TrimSpace(first), "secrets")
	}
	first, _, _ := strings.Cut(data, ",")
	first = strings.TrimSpace(first)
	_, noLogDir := os.Stat(filepath.Join(first, "meta.properties"))
	switch {
	case f.dir != "":
	case first != "" && noLogDir != nil:
		f.dir = filepath.Join(first, "secrets")
	case !needed:
		return nil
	case first != "":
		return fmt.Errorf("name a directory for certificates and passwords: %s is a log directory, which may only have partitions", first)
	default:
		if f.dir, err = os.MkdirTemp("", "trial-secrets-*"); err != nil {
			return err
		}
		f.temporary = true
	}
	if f.dir, err = filepath.Abs(f.dir); err != nil || !needed {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.dir), 0o755); err != nil {
		return err
	}
	return os.MkdirAll(f.dir, 0o700)
}

// write replaces a file in one step, because a client may read it at any time. It returns its path.
func (f *secretsFolder) write(folder, name, text string) (string, error) {
	dir := filepath.Join(f.dir, folder)
	path := filepath.Join(dir, name)
	if old, err := os.ReadFile(path); err == nil && string(old) == text {
		return path, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	return path, atomicfile.Write(path, []byte(text), 0o600)
}

// inheritCA copies the authority of --from, unless the folder has one. The certificates that clients
// have from the source then work with the copy.
func (f *secretsFolder) inheritCA() error {
	if _, err := os.Stat(filepath.Join(f.dir, "tls", "ca.key")); f.source == "" || err == nil {
		return nil
	}
	cert, err1 := os.ReadFile(filepath.Join(f.source, "tls", "ca.pem"))
	key, err2 := os.ReadFile(filepath.Join(f.source, "tls", "ca.key"))
	if err := errors.Join(err1, err2); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	_, err1 = f.write("tls", "ca.pem", string(cert))
	_, err2 = f.write("tls", "ca.key", string(key))
	return errors.Join(err1, err2)
}

// password returns the password in a file. If there is none, it takes that of --from, or generates
// one and writes it.
func (f *secretsFolder) password(folder, name string) (string, error) {
	data, err := os.ReadFile(filepath.Join(f.dir, folder, name))
	inherited := errors.Is(err, fs.ErrNotExist) && f.source != ""
	if inherited {
		data, err = os.ReadFile(filepath.Join(f.source, folder, name))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	text, err := textfile.UTF8(string(data))
	if err != nil {
		return "", fmt.Errorf("%s: %w", filepath.Join(folder, name), err)
	}
	password := strings.TrimRight(text, "\n")
	if password != "" && !inherited {
		return password, nil
	}
	password = cmp.Or(password, rand.Text())
	_, err = f.write(folder, name, password)
	return password, err
}

func userFolder(u *strimzi.User) string { return filepath.Join("users", u.Name) }

// choosePassword gives a user without a password that of the last start, or a new one.
func (f *secretsFolder) choosePassword(u *strimzi.User) (err error) {
	if u.Password == "" {
		u.Password, err = f.password(userFolder(u), "password")
	}
	return err
}

// copyCA writes ca.crt into a folder, and returns its path.
func (f *secretsFolder) copyCA(folder string) (string, error) {
	ca, err := os.ReadFile(filepath.Join(f.tls, "ca.pem"))
	if err != nil {
		return "", err
	}
	return f.write(folder, "ca.crt", textfile.Text(string(ca)))
}

// clientConfigs collects the same settings for the Java client and for librdkafka.
type clientConfigs struct{ java, librdkafka strings.Builder }

func (c *clientConfigs) addJava(name, value string) {
	c.java.WriteString(clientfile.Property(name, value))
}

func (c *clientConfigs) addLibrdkafka(name, value string) {
	if strings.ContainsAny(value, "\r\n") {
		fmt.Fprintf(&c.librdkafka, "# %s has a line break, which this format cannot have\n", name)
		return
	}
	fmt.Fprintf(&c.librdkafka, "%s=%s\n", name, value)
}

func (c *clientConfigs) add(name, value string) {
	c.addJava(name, value)
	c.addLibrdkafka(name, value)
}

// writeClient writes the files of a user, or of a client without one if u is nil. It returns the path
// of client.properties.
func (f *secretsFolder) writeClient(folder, protocol string, addrs []string, u *strimzi.User) (path string, err error) {
	var c clientConfigs
	c.add("bootstrap.servers", strings.Join(addrs, ","))
	c.add("security.protocol", protocol)
	if strings.HasSuffix(protocol, "SSL") {
		ca, err := f.copyCA(folder)
		if err != nil {
			return "", err
		}
		c.addJava("ssl.truststore.type", "PEM")
		c.addJava("ssl.truststore.location", ca)
		c.addLibrdkafka("ssl.ca.location", ca)
	}
	if u != nil && u.Authentication == strimzi.SCRAM {
		err = f.writePassword(&c, folder, u)
	} else if u != nil {
		err = f.writeCertificate(&c, folder, u)
	}
	if err == nil {
		_, err = f.write(folder, "librdkafka.properties", c.librdkafka.String())
	}
	if err != nil {
		return "", err
	}
	return f.write(folder, "client.properties", c.java.String())
}

func (f *secretsFolder) writePassword(c *clientConfigs, folder string, u *strimzi.User) error {
	jaas := clientfile.Login("org.apache.kafka.common.security.scram.ScramLoginModule", u.Name, u.Password)
	c.add("sasl.mechanism", "SCRAM-SHA-512")
	c.addJava("sasl.jaas.config", jaas)
	c.addLibrdkafka("sasl.username", u.Name)
	c.addLibrdkafka("sasl.password", u.Password)
	_, err1 := f.write(folder, "password", u.Password)
	_, err2 := f.write(folder, "sasl.jaas.config", jaas)
	return errors.Join(err1, err2)
}

// writeCertificate writes the certificate that the brokers' authority has issued, in PEM and as PKCS12.
func (f *secretsFolder) writeCertificate(c *clientConfigs, folder string, u *strimzi.User) error {
	both, err1 := os.ReadFile(filepath.Join(f.tls, u.Name+".pem"))
	key, err2 := os.ReadFile(filepath.Join(f.tls, u.Name+".key"))
	password, err3 := f.password(folder, "user.password")
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	keyText := textfile.Text(string(key))
	cert := strings.Replace(textfile.Text(string(both)), keyText, "", 1)
	pair, err := tls.X509KeyPair([]byte(cert), []byte(keyText))
	if err != nil {
		return fmt.Errorf("certificate of %s: %w", u.Name, err)
	}
	store, _ := os.ReadFile(filepath.Join(f.dir, folder, "user.p12")) // it stays if it is current, because each encoding differs
	if _, old, err := pkcs12.Decode(store, password); err != nil || !old.Equal(pair.Leaf) {
		if store, err = pkcs12.Modern.Encode(pair.PrivateKey, pair.Leaf, nil, password); err != nil {
			return fmt.Errorf("key store of %s: %w", u.Name, err)
		}
	}
	certPath, err1 := f.write(folder, "user.crt", cert)
	keyPath, err2 := f.write(folder, "user.key", keyText)
	storePath, err3 := f.write(folder, "user.p12", string(store))
	c.addJava("ssl.keystore.type", "PKCS12")
	c.addJava("ssl.keystore.location", storePath)
	c.addJava("ssl.keystore.password", password)
	c.addLibrdkafka("ssl.certificate.location", certPath)
	c.addLibrdkafka("ssl.key.location", keyPath)
	return errors.Join(err1, err2, err3)
}
