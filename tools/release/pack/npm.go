package pack

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// manifest is a package.json.
type manifest map[string]any

// WriteNPM writes the npm package, and for each program an optional dependency of it. A single program is in the package
// itself, so that file can be installed without a registry.
func (r *Release) WriteNPM(dir string) error {
	files, err := read(r.Source, "node", "*.js", "*.d.ts")
	if err != nil {
		return err
	}
	main, err := r.sourceManifest()
	if err != nil {
		return err
	}
	if len(r.Programs) == 1 {
		return r.writeCarrier(dir, r.NPM, main, r.Programs[0], files)
	}
	carriers := map[string]string{}
	for _, p := range r.Programs {
		name := r.NPM + "-" + p.npmOS + "-" + p.npmCPU
		carriers[name] = r.number()
		err = r.writeCarrier(dir, name, manifest{}, p, nil)
		if err != nil {
			return err
		}
	}
	main["optionalDependencies"] = carriers
	return r.writeTarball(dir, r.NPM, main, append(files, r.Programs[0].Licenses...))
}

// sourceManifest returns the fields for users. Their values stay as they are, because the order in exports matters.
func (r *Release) sourceManifest() (manifest, error) {
	data, err := fs.ReadFile(r.Source, "node/package.json")
	if err != nil {
		return nil, err
	}
	var fields map[string]json.RawMessage
	err = json.Unmarshal(data, &fields)
	m := manifest{}
	for name, value := range fields {
		if name != "private" && name != "devDependencies" {
			m[name] = value
		}
	}
	return m, err
}

// writeCarrier writes a package with a program, which is installed only on its platform.
func (r *Release) writeCarrier(dir, name string, m manifest, p Program, files []File) error {
	m["os"], m["cpu"] = []string{p.npmOS}, []string{p.npmCPU}
	m["preferUnplugged"] = true // Yarn would keep the program in a zip file
	return r.writeTarball(dir, name, m, slices.Concat(files, below("bin", p.file()), p.Licenses))
}

func (r *Release) writeTarball(dir, name string, m manifest, files []File) error {
	m["name"], m["version"], m["description"], m["license"] = name, r.number(), summary, license
	if r.Homepage != "" {
		m["homepage"] = r.Homepage
	}
	data, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	files = append([]File{text("package.json", string(data)+"\n"), text("README.md", r.readme())}, files...)
	stem := strings.NewReplacer("@", "", "/", "-").Replace(name)
	tarball, err := r.archive(fmt.Sprintf("%s-%s.tgz", stem, r.number()), writeTar, below("package", files...))
	if err != nil {
		return err
	}
	return save(dir, tarball)
}
