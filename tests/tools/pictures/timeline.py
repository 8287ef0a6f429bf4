#!/usr/bin/env python3
"""timeline.py < REPORT.html > PICTURE.svg: extracts the first timeline of an HTML report.

The picture has the report's styles and fill patterns.  The legend, an HTML list in the report,
is laid out in columns below the plot.
"""
import re
import sys

MARGIN, LEGEND_COLUMNS, LEGEND_ROW_HEIGHT = 16, 4, 24

report = sys.stdin.read()
style = re.search(r"<style>(.*?)</style>", report, re.S)[1]
patterns = re.search(r"<defs>.*?</defs>", report, re.S)[0]
figure = re.search(r"<figure>.*?</figure>", report, re.S)[0]
wide = re.search(r'<svg class="wide" viewBox="0 0 (\d+) (\d+)".*?>(.*?)</svg>', figure, re.S)
width, height, plot = int(wide[1]), int(wide[2]), wide[3]

legend = []
for index, (symbol, label) in enumerate(re.findall(r"<li><svg.*?>(.*?)</svg>(.*?)</li>", figure)):
    row, column = divmod(index, LEGEND_COLUMNS)
    x, y = column * width // LEGEND_COLUMNS, height + MARGIN + row * LEGEND_ROW_HEIGHT
    legend.append(f'<g transform="translate({x} {y})">{symbol}<text x="28" y="14">{label}</text></g>')

box = f'width="{width + 2 * MARGIN}" height="{y + LEGEND_ROW_HEIGHT + 2 * MARGIN}"'
print(f'<svg xmlns="http://www.w3.org/2000/svg" {box} font-family="system-ui, sans-serif">',
      f"<style><![CDATA[{style}]]></style>", patterns,
      f'<rect class="plate" {box} rx="6"/>',
      f'<g transform="translate({MARGIN} {MARGIN})">{plot}', *legend, "</g></svg>", sep="\n")
