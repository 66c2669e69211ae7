package digest

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"debug/buildinfo"
	"debug/elf"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
)

// A file of up to smallFile bytes is searched for the path of the checkout. An archive in an archive is opened up to largestNested.
const smallFile, largestNested = 1 << 20, 64 << 20

// stamp matches the files in which tools note when and where they have built or installed something.
var stamp = regexp.MustCompile(`(^|/)((pom|git|build-info)\.properties|pyvenv\.cfg|__editable__[^/]*)$|\.dist-info/(RECORD|direct_url\.json)$|` +
	`-packages/[^/]*\.(pth|egg-link)$|\.jsa$`)

// manifestStamp matches such lines in the manifest of a jar.
var manifestStamp = regexp.MustCompile(`(?mi)^(Buil[dt]-[\w-]*|Created-By|Bnd-LastModified|[\w-]*-(Date|Time|Timestamp)):.*\n( .*\n)*`)

var bytecode = regexp.MustCompile(`__pycache__/([^/]+?)\.\w+-?\d+[^/]*\.pyc$`)

// SourceOf returns the source for a file of Python's cache, which has a time and a path. It returns other files as they are.
func SourceOf(file string) string { return bytecode.ReplaceAllString(file, "$1.py") }

// File returns the Sum of a file, or "" unless it is a regular one that can be read.
func (r *Recorder) File(name string) Sum {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	if entries := entriesOf(f, info.Size(), true); entries != "" {
		return SumOf(entries)
	}
	if forms := formsOfProgram(f); forms != nil {
		return SumOf(forms...)
	}
	if info.Size() > smallFile {
		return SumOf(hashOf(f))
	}
	text, _ := io.ReadAll(f) // a part differs from the whole
	return SumOf(string(text), r.relative.Replace(string(text)))
}

func hashOf(r io.Reader) string {
	h := sha256.New()
	_, err := io.Copy(h, r)
	return fmt.Sprintf("%x %v", h.Sum(nil), err)
}

// entriesOf describes a jar or another zip file without its times and its order. It returns "" for other files.
func entriesOf(f io.ReaderAt, size int64, isOuter bool) string {
	magic := make([]byte, 2)
	_, err := f.ReadAt(magic, 0)
	if err != nil || string(magic) != "PK" && string(magic) != "#!" { // an executable jar begins with a script
		return ""
	}
	archive, err := zip.NewReader(f, size)
	if err != nil {
		return ""
	}
	var lines []string
	for _, e := range archive.File {
		content := ""
		switch {
		case e.FileInfo().IsDir() || stamp.MatchString(e.Name) || bytecode.MatchString(e.Name):
			continue
		case e.Name == "META-INF/MANIFEST.MF":
			content = manifestStamp.ReplaceAllString(string(unpack(e)), "")
		case isOuter && strings.HasSuffix(e.Name, ".jar"):
			data := unpack(e)
			content = entriesOf(bytes.NewReader(data), int64(len(data)), false)
		}
		if content == "" {
			content = fmt.Sprint(e.CRC32, e.UncompressedSize64)
		}
		lines = append(lines, e.Name+" "+content)
	}
	slices.Sort(lines)
	return hashOf(strings.NewReader(strings.Join(lines, "\n")))
}

// unpack returns nil for an entry that is damaged or too large.
func unpack(e *zip.File) []byte {
	r, err := e.Open()
	if err != nil {
		return nil
	}
	defer r.Close()
	data, err := io.ReadAll(io.LimitReader(r, largestNested+1))
	if err != nil || len(data) > largestNested {
		return nil
	}
	return data
}

// formsOfProgram describes an ELF file without its build id and its debug information, which have the paths of the sources.
// It returns nil for other files.
func formsOfProgram(f *os.File) []string {
	program, err := elf.NewFile(f)
	if err != nil || program.Section(".text") == nil || !endsWithSections(f, program) {
		return nil
	}
	var parts []io.Reader
	for _, s := range program.Sections {
		if s.Type != elf.SHT_NOBITS && !aboutBuild.MatchString(s.Name) {
			parts = append(parts, s.Open())
		}
	}
	forms := []string{hashOf(io.MultiReader(parts...))}
	// Longer paths can also move the data of a Go program. Its commit and its flags are the same then.
	info, err := buildinfo.Read(f)
	if err == nil && slices.Contains(info.Settings, debug.BuildSetting{Key: "vcs.modified", Value: "false"}) {
		forms = append(forms, info.String())
	}
	return forms
}

var aboutBuild = regexp.MustCompile(`^$|^\.(z?debug_.*|note\..*build-?id|gnu_debuglink|symtab|strtab|gopclntab|go\.module|go\.buildinfo)$`)

// endsWithSections is false for a runtime to which a packager has appended the user's code.
func endsWithSections(f *os.File, program *elf.File) bool {
	const headerBytes = 64
	var end uint64
	for _, s := range program.Sections {
		if s.Type != elf.SHT_NOBITS {
			end = max(end, s.Offset+s.FileSize)
		}
	}
	info, err := f.Stat()
	return err == nil && uint64(info.Size()) <= end+headerBytes*uint64(len(program.Sections))+7 // the headers are aligned
}
