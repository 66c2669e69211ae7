package input

import (
	"fmt"
	"io"
	"os"
	"strings"

	"trial/internal/file/textfile"
)

// Read reads a file of at most limit bytes, or standard input for the name "-". what names the kind
// of file for the error.
func Read(stdin io.Reader, name, what string, limit int) ([]byte, error) {
	if name != "-" {
		return textfile.Read(name, what, limit)
	}
	data, err := textfile.ReadAll(stdin, what, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", Name(name), err)
	}
	return data, nil
}

// Name returns the name of a file for messages.
func Name(name string) string {
	if name == "-" {
		return "standard input"
	}
	return name
}

// maxSecret is the size limit of a file with a secret.
const maxSecret = 64 << 10

// Secret returns the content of the file of a flag, or without a file that of a variable. It removes the white
// space around it.
func Secret(flag, file, variable string) (string, error) {
	if file == "" {
		return strings.TrimSpace(os.Getenv(variable)), nil
	}
	f, err := os.Open(file)
	if err != nil {
		return "", Errorf("%s: %w", flag, err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSecret+1))
	if err != nil {
		return "", Errorf("%s %s: %w", flag, file, err)
	}
	text, err := textfile.CheckedText(string(data))
	if err != nil {
		return "", Errorf("%s %s: %w", flag, file, err)
	}
	secret := strings.TrimSpace(text)
	if secret == "" || len(data) > maxSecret {
		return "", Errorf("%s %s must have 1 to %d bytes, such as the output of: openssl rand -hex 32", flag, file, maxSecret)
	}
	return secret, nil
}
