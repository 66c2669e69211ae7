package bench

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"

	"trial/internal/text/amount"
)

//go:embed page.html
var pageText string

// WritePage writes the result as a page for a browser. It needs no other file and no script.
func (r *Result) WritePage(w io.Writer) error {
	page, err := template.New("page").Parse(pageText)
	if err != nil {
		return err
	}
	var loads, times []barRow
	for _, d := range r.Workloads {
		if r.Cells(d.Name, Rate) != nil {
			loads = append(loads, barRow{d.Name, d.Does, [][]bar{r.bars(d.Name, Rate, 1e3), r.bars(d.Name, BrokerCPU, 1), r.bars(d.Name, Memory, 1e6)}})
		}
		for _, t := range Times {
			if bars := r.bars(d.Name, t.Metric, 1); bars != nil {
				times = append(times, barRow{d.Name, t.Title, [][]bar{bars}})
			}
		}
	}
	plots := slices.DeleteFunc([]*plot{r.latencyPlot(), r.growthPlot(), r.sizePlot()}, func(p *plot) bool { return !p.layOut() })
	return page.Execute(w, map[string]any{"Result": r, "Loads": loads, "Times": times, "Plots": plots})
}

type barRow struct {
	Name, Does string
	Columns    [][]bar
}

// bar is a cell as a picture. Its lengths are percent of the highest value in its row.
type bar struct {
	Colour              int
	Target, Text, Ratio string
	Range               string
	Length, From, Span  float64
	Alone               bool // it has no other bar to be compared with, so the page shows its range as text
}

func (r *Result) bars(workload, metric string, unit float64) (list []bar) {
	cells, most := r.Cells(workload, metric), 0.0
	for _, c := range cells {
		most = max(most, c.Max)
	}
	percent := func(x float64) float64 { return math.Round(1000*x/most) / 10 }
	for _, c := range cells {
		colour := slices.IndexFunc(r.Targets, func(t Target) bool { return t.Name == c.Target })
		list = append(list, bar{colour, c.Target, Figure(c.Median / unit), Figure(c.Ratio), c.Range(unit), percent(c.Median), percent(c.Min), percent(c.Max - c.Min), len(cells) == 1})
	}
	return list
}

// plot has lines. Its values become positions in layOut.
type plot struct {
	Title          string
	Lines          []line
	XTicks, YTicks []tick
	logarithmic    bool // the vertical axis
}

type line struct {
	Colour int
	Points string
	x, y   []float64
}

type tick struct {
	At   float64
	Text string
}

// The area of the lines in the picture of a plot.
const plotLeft, plotWidth, plotTop, plotHeight = 46, 284, 8, 170

// layOut returns false if the plot has nothing to show.
func (p *plot) layOut() bool {
	p.Lines = slices.DeleteFunc(p.Lines, func(l line) bool { return len(l.x) < 2 || !(slices.Min(l.y) > 0) })
	left, right, low, high := math.Inf(1), math.Inf(-1), math.Inf(1), 0.0
	for _, l := range p.Lines {
		left, right, low, high = min(left, slices.Min(l.x)), max(right, slices.Max(l.x)), min(low, slices.Min(l.y)), max(high, slices.Max(l.y))
	}
	for _, t := range p.XTicks {
		left, right = min(left, t.At), max(right, t.At)
	}
	if len(p.Lines) == 0 || !(left < right) || math.IsInf(high, 0) {
		return false
	}
	scale, bottom, step := func(y float64) float64 { return y }, 0.0, roundStep(high)
	if p.logarithmic {
		scale, bottom, step = math.Log10, math.Floor(math.Log10(low)), 1
	}
	top := max(math.Ceil(scale(high)/step)*step, bottom+step)
	x := func(v float64) float64 { return math.Round(plotLeft + plotWidth*(v-left)/(right-left)) }
	y := func(v float64) float64 { return math.Round(plotTop + plotHeight*(top-v)/(top-bottom)) }
	for v := bottom; v < top+step/2; v += step {
		value := v
		if p.logarithmic {
			value = math.Pow(10, v)
		}
		p.YTicks = append(p.YTicks, tick{y(v), fmt.Sprintf("%.6g", value)})
	}
	for i, t := range p.XTicks {
		p.XTicks[i].At = x(t.At)
	}
	for i, l := range p.Lines {
		var b strings.Builder
		for k := range l.x {
			fmt.Fprintf(&b, "%g,%g ", x(l.x[k]), y(scale(l.y[k])))
		}
		p.Lines[i].Points = b.String()
	}
	return true
}

// roundStep returns a round distance of ticks, so that up to five reach a value.
func roundStep(value float64) float64 {
	step := math.Pow(10, math.Floor(math.Log10(value/5)))
	for _, factor := range []float64{1, 2, 5} {
		if 5*step*factor >= value {
			return step * factor
		}
	}
	return 10 * step
}

func (r *Result) latencyPlot() *plot {
	nines := func(percent float64) float64 { return min(-math.Log10(1-percent/100), 3.6) }
	p := &plot{Title: "Latency in ms, by percentile", logarithmic: true,
		XTicks: []tick{{nines(50), "50"}, {nines(90), "90"}, {nines(99), "99"}, {nines(99.9), "99.9"}, {nines(100), "100"}}}
	for colour, t := range r.Targets {
		l := line{Colour: colour}
		for i, percent := range percentiles {
			var values []float64
			for _, s := range r.Samples {
				if s.Target == t.Name && len(s.LatencyMs) == len(percentiles) {
					values = append(values, s.LatencyMs[i])
				}
			}
			if values != nil {
				l.x, l.y = append(l.x, nines(percent)), append(l.y, median(values))
			}
		}
		p.Lines = append(p.Lines, l)
	}
	return p
}

func (r *Result) growthPlot() *plot {
	p, most := &plot{Title: "k records/s as the log grows, in each measurement"}, 1.0
	for _, s := range r.Samples {
		l := line{Colour: slices.IndexFunc(r.Targets, func(t Target) bool { return t.Name == s.Target })}
		for _, point := range s.Growth {
			l.x, l.y, most = append(l.x, point.Bytes), append(l.y, point.Rate/1e3), max(most, point.Bytes)
		}
		p.Lines = append(p.Lines, l)
	}
	for at := 0.0; at <= most; at += roundStep(most) {
		p.XTicks = append(p.XTicks, tick{at, amount.Format(at, "B")})
	}
	return p
}

func (r *Result) sizePlot() *plot {
	p := &plot{Title: "MB/s by the size of records"}
	for colour, t := range r.Targets {
		l := line{Colour: colour}
		for i, workload := range bySize {
			if c := r.Cell(workload, Bandwidth, t.Name); c.Median > 0 {
				l.x, l.y = append(l.x, float64(i)), append(l.y, c.Median/1e6)
			}
		}
		p.Lines = append(p.Lines, l)
	}
	for i := range bySize {
		p.XTicks = append(p.XTicks, tick{float64(i), amount.Format(math.Pow10(i+1), "B")})
	}
	return p
}
