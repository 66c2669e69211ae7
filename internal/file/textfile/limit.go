package textfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"
)

// MiB is the unit of limits.
const MiB = 1 << 20

// TooLarge returns the error for a text above its limit. what names the kind of text, as in "a plan".
func TooLarge(what string, limit int) error {
	return fmt.Errorf("it is too large: the limit for %s is %d MiB", what, limit/MiB)
}

// ReadAll reads a text of at most limit bytes. It stops after the limit, so a disk image or an endless
// pipe that was named by mistake costs neither time nor memory.
func ReadAll(r io.Reader, what string, limit int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if len(data) > limit {
		return nil, TooLarge(what, limit)
	}
	return data, err
}

// Read is ReadAll for a file. Each error names the file.
func Read(name, what string, limit int) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := ReadAll(f, what, limit)
	if _, named := err.(*fs.PathError); err != nil && !named {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return data, err
}

// ReadText is Read and CheckedText.
func ReadText(name, what string, limit int) (string, error) {
	return readWith(CheckedText, name, what, limit)
}

// ReadUTF8 is Read and UTF8.
func ReadUTF8(name, what string, limit int) (string, error) { return readWith(UTF8, name, what, limit) }

func readWith(decode func(string) (string, error), name, what string, limit int) (string, error) {
	data, err := Read(name, what, limit)
	if err != nil {
		return "", err
	}
	text, err := decode(string(data))
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// ReadSmall is Read for a file with configs, keys or certificates.
func ReadSmall(name string) ([]byte, error) { return Read(name, "such a file", 16*MiB) }
