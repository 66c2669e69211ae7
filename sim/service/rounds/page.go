package rounds

import (
	"bytes"
	_ "embed"
	html "html/template"
	"slices"
	"strings"

	"trial/internal/xslices"
	"trial/sim/service"
)

//go:embed page.html
var situationsHTML string

var situationsTemplate = html.Must(html.New("").Funcs(html.FuncMap{
	"class": func(result string) string { return strings.ReplaceAll(result, " ", "-") },
}).Parse(situationsHTML))

// serviceView is the part of the page about one service.
type serviceView struct {
	service.Service
	picture
	Faults []string
	Rows   []gridRow
}

// gridRow has the situation of each fault at a step, or nil.
type gridRow struct {
	Step  string
	Cells []*service.Result
}

type familyView struct {
	Name service.Family
	List []service.Result
}

// Page shows the map as a picture, a grid of steps and faults, and the other situations.
type Page struct {
	Verdict, Headline     string
	Details               string // the lines that a short report leaves out
	Promises, Assumptions []string
	Map                   *service.Map
	Situations            service.Coverage
}

// HTML returns the page.
func (r Page) HTML() ([]byte, error) {
	view := struct {
		Page
		Occurred, Sum  int
		Services       []serviceView
		OtherSituation []familyView
	}{Page: r, Occurred: len(r.Situations.With(service.Occurred)), Sum: r.Situations.Tried()}
	for _, s := range r.Map.Services {
		view.Services = append(view.Services, r.viewOf(s))
	}
	for _, f := range service.Families {
		if list := xslices.Filter(r.Situations, func(x service.Result) bool { return x.Family == f && x.Step == "" }); len(list) > 0 {
			view.OtherSituation = append(view.OtherSituation, familyView{f, list})
		}
	}
	var page bytes.Buffer
	err := situationsTemplate.Execute(&page, view)
	return page.Bytes(), err
}

func (r Page) viewOf(s service.Service) serviceView {
	v := serviceView{Service: s, picture: pictureOf(s)}
	own := xslices.Filter(r.Situations, func(x service.Result) bool { return x.Service == s.Name && x.Step != "" })
	var steps []string
	for _, x := range own {
		v.Faults, steps = xslices.AppendNew(v.Faults, x.Fault), xslices.AppendNew(steps, x.Step)
	}
	for _, step := range steps {
		v.Rows = append(v.Rows, gridRow{step, xslices.Map(v.Faults, func(fault string) *service.Result {
			return xslices.Find(own, func(x *service.Result) bool { return x.Step == step && x.Fault == fault })
		})})
	}
	return v
}

// picture has a service in the middle, what it reads on the left, and what it writes, calls and keeps on the right.
type picture struct {
	Height int
	Boxes  []box
}

type box struct {
	Label, Kind, Title string
	X, Y               int
	Arrow              []int // x1, y1, x2, y2
}

// The sizes of a picture, as in page.html.
const boxWidth, boxHeight, boxGap, columnGap, longestLabel = 220, 46, 12, 90, 26

func pictureOf(s service.Service) picture {
	boxes := func(kind string, names []string) []box {
		return xslices.Map(names, func(name string) box { return box{Label: name, Kind: kind} })
	}
	writes := "topic that it writes"
	if s.Transactional {
		writes = "topic, in transactions"
	}
	columns := [][]box{
		slices.Concat(boxes("topic that it reads", s.Reads), boxes("its group", s.Groups)),
		boxes(strings.Join(s.Machines[:min(len(s.Machines), 3)], ", "), []string{s.Name}),
		slices.Concat(boxes(writes, s.Writes), boxes("peer", xslices.Map(s.Peers, func(p service.Peer) string { return p.Name })), boxes("volume", s.Volumes)),
	}
	p := picture{Height: max(len(columns[0]), len(columns[2]), 1) * (boxHeight + boxGap)}
	for c, column := range columns {
		for i, b := range column {
			b.X, b.Y = c*(boxWidth+columnGap), (p.Height-len(column)*(boxHeight+boxGap)+boxGap)/2+i*(boxHeight+boxGap)
			b.Title = b.Label
			if runes := []rune(b.Label); len(runes) > longestLabel {
				b.Label = "…" + string(runes[len(runes)-longestLabel+1:])
			}
			switch y := b.Y + boxHeight/2; c {
			case 0:
				b.Arrow = []int{boxWidth, y, boxWidth + columnGap, p.Height / 2}
			case 2:
				b.Arrow = []int{b.X - columnGap, p.Height / 2, b.X, y}
			}
			p.Boxes = append(p.Boxes, b)
		}
	}
	return p
}
