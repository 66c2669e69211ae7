package tidy

import (
	"go/ast"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// builtCommand is in a clone after the first command of the README.
const builtCommand = "./simrun"

var (
	mdLink   = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	codeSpan = regexp.MustCompile("`([^`]+)`")
	dotPath  = regexp.MustCompile(`(?:^|\s)(\./[\w./-]+)`)
	pathLike = regexp.MustCompile(`^[\w.-]+(/[\w.-]+)*/?$`)
	nameLike = regexp.MustCompile(`^([a-z]\w*)\.([A-Z]\w*)$`)

	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading     = regexp.MustCompile(`(?m)^#{1,6} (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
)

// pages lists the README, CONTRIBUTING.md, the changelog, the catalogue of rules and the documents below docs.
func (t *Tree) pages() ([]string, error) {
	docs := []string{"README.md", "CONTRIBUTING.md", "CHANGELOG.md"}
	if t.has(ruleCatalogue) {
		docs = append(docs, ruleCatalogue)
	}
	err := filepath.WalkDir(filepath.Join(t.Root, "docs"), func(p string, d fs.DirEntry, err error) error {
		rel, _ := filepath.Rel(t.Root, p)
		if err == nil && strings.HasSuffix(p, ".md") && !t.ignores(filepath.ToSlash(rel)) {
			docs = append(docs, filepath.ToSlash(rel))
		}
		return err
	})
	return docs, err
}

// Documents reports files, headings, directories, packages and exported names (such as `sim.World`) that
// README.md and the documents below docs mention, and that do not exist.
func (t *Tree) Documents() ([]string, error) {
	docs, err := t.pages()
	if err != nil {
		return nil, err
	}
	var bad []string
	exported := t.exported()
	for _, doc := range docs {
		text, err := os.ReadFile(filepath.Join(t.Root, doc))
		if err != nil {
			return nil, err
		}
		for i, line := range strings.Split(string(text), "\n") {
			for _, why := range t.unknown(doc, line, exported) {
				bad = append(bad, doc+":"+strconv.Itoa(i+1)+": "+why)
			}
		}
	}
	return bad, nil
}

// unknown lists the names in a line of a document that do not exist.
func (t *Tree) unknown(doc, line string, exported map[string][]string) []string {
	var bad []string
	for _, m := range mdLink.FindAllStringSubmatch(line, -1) {
		if why := t.brokenLink(doc, m[1]); why != "" {
			bad = append(bad, "link to "+m[1]+": "+why)
		}
	}
	own, _, _ := strings.Cut(line, " -- ") // the command of a user follows
	inSuites := strings.Contains(line, "-C tests ")
	for _, m := range dotPath.FindAllStringSubmatch(own, -1) {
		if p := strings.TrimSuffix(m[1], "..."); p != builtCommand && !t.has(p) && !(inSuites && t.has(path.Join("tests", p))) {
			bad = append(bad, m[1]+": no such path")
		}
	}
	for _, m := range codeSpan.FindAllStringSubmatch(line, -1) {
		span := strings.TrimSuffix(m[1], "...")
		if top, _, deep := strings.Cut(span, "/"); deep && pathLike.MatchString(span) && t.has(top) && !t.has(span) {
			bad = append(bad, "`"+span+"`: no such path")
		}
		if n := nameLike.FindStringSubmatch(span); n != nil {
			if names, ours := exported[n[1]]; ours && !slices.Contains(names, n[2]) {
				bad = append(bad, "`"+span+"`: package "+n[1]+" exports no such name")
			}
		}
	}
	return bad
}

// brokenLink says why a link in a document leads nowhere, or returns "".
func (t *Tree) brokenLink(doc, link string) string {
	if strings.Contains(link, "://") {
		return ""
	}
	target := doc
	file, anchor, _ := strings.Cut(link, "#")
	if file != "" {
		target = path.Join(path.Dir(doc), file)
	}
	if !t.has(target) {
		return "no such file"
	}
	if anchor == "" || !strings.HasSuffix(target, ".md") {
		return ""
	}
	text, err := os.ReadFile(filepath.Join(t.Root, target))
	if err != nil {
		return err.Error()
	}
	if !slices.Contains(anchors(string(text)), anchor) {
		return "no such heading"
	}
	return ""
}

// anchors returns the anchors that GitHub gives the headings of a page. It numbers repeated headings from the second one on.
func anchors(page string) []string {
	var list []string
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		title := strings.ToLower(strings.TrimSpace(mdLink.ReplaceAllString(m[1], "")))
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor += "-" + strconv.Itoa(seen[anchor]-1)
		}
		list = append(list, anchor)
	}
	return list
}

// has reports whether the project has a path. What git ignores does not count, because only some checkouts have it.
func (t *Tree) has(rel string) bool {
	_, err := os.Stat(filepath.Join(t.Root, rel))
	return err == nil && !t.ignores(rel)
}

// exported returns the exported names of this module's packages.
func (t *Tree) exported() map[string][]string {
	names := map[string][]string{}
	for _, f := range t.Files {
		pkg := f.AST.Name.Name
		if f.Test || pkg == "main" {
			continue
		}
		for _, d := range f.AST.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Recv == nil {
					names[pkg] = append(names[pkg], d.Name.Name)
				}
			case *ast.GenDecl:
				for _, s := range d.Specs {
					switch s := s.(type) {
					case *ast.TypeSpec:
						names[pkg] = append(names[pkg], s.Name.Name)
					case *ast.ValueSpec:
						for _, id := range s.Names {
							names[pkg] = append(names[pkg], id.Name)
						}
					}
				}
			}
		}
	}
	return names
}
