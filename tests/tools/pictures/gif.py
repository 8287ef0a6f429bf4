#!/usr/bin/python3
"""gif.py RECORDING.cast PICTURE.gif - turns what `ringleader --record` wrote into an animation.

It starts shortly before the first key, and shows each key below the screen as it is pressed.

A GIF costs a browser next to nothing, while an animated SVG has an element for each piece of text
in each frame.  pyte is the terminal and Pillow draws its cells:

    sudo apt install python3-pyte python3-pil fonts-dejavu-core
"""
import functools
import json
import sys

import pyte
from PIL import Image, ImageDraw, ImageFont

FONTS = '/usr/share/fonts/truetype/dejavu'
FONT_PX, CELL_WIDTH_PX, CELL_HEIGHT_PX, MARGIN_PX = 15, 9, 18, 12
FRAME_MS = 100
LAST_FRAME_MS = 4000
LEAD_IN_MS, KEY_SHOWN_MS = 2000, 1500
KEY_FONT_PX, KEY_STRIP_PX = 24, 48
FOREGROUND, BACKGROUND = '#d0d0d0', '#121212'


@functools.cache
def font_for(character, bold):
    """The monospaced font, or the proportional one for a symbol that it lacks."""
    weight = '-Bold' if bold else ''
    font = ImageFont.truetype(f'{FONTS}/DejaVuSansMono{weight}.ttf', FONT_PX)
    if list(font.getmask(character)) != list(font.getmask('\uffff')):
        return font
    return ImageFont.truetype(f'{FONTS}/DejaVuSans{weight}.ttf', FONT_PX)


def colour(name, default):
    """pyte names the first sixteen colours, and gives the others as hexadecimal digits."""
    if name == 'default':
        return default
    return '#' + name if set(name) <= set('0123456789abcdef') else name.removeprefix('bright')


@functools.cache
def picture_of_cell(cell):
    ink, paper = colour(cell.fg, FOREGROUND), colour(cell.bg, BACKGROUND)
    if cell.reverse:
        ink, paper = paper, ink

    picture = Image.new('RGB', (CELL_WIDTH_PX, CELL_HEIGHT_PX), paper)
    if cell.data.strip():
        middle_of_baseline = (CELL_WIDTH_PX / 2, FONT_PX - 1)
        ImageDraw.Draw(picture).text(middle_of_baseline, cell.data, fill=ink, anchor='ms',
                                     font=font_for(cell.data, cell.bold))
    return picture


def draw_key(picture, key):
    """Draws a key cap in the strip below the screen."""
    font = ImageFont.truetype(f'{FONTS}/DejaVuSansMono-Bold.ttf', KEY_FONT_PX)
    x, y = picture.width / 2, picture.height - (KEY_STRIP_PX + MARGIN_PX) / 2
    half_width, half_height = font.getlength(key) / 2 + MARGIN_PX, (KEY_STRIP_PX - MARGIN_PX) / 2
    draw = ImageDraw.Draw(picture)
    draw.rounded_rectangle((x - half_width, y - half_height, x + half_width, y + half_height),
                           radius=6, fill=FOREGROUND)
    draw.text((x, y), key, fill=BACKGROUND, anchor='mm', font=font)


def picture_of_screen(screen, key=None):
    size = (screen.columns * CELL_WIDTH_PX + 2 * MARGIN_PX,
            screen.lines * CELL_HEIGHT_PX + 2 * MARGIN_PX + KEY_STRIP_PX)
    picture = Image.new('RGB', size, BACKGROUND)
    for row in range(screen.lines):
        for column in range(screen.columns):
            corner = (MARGIN_PX + column * CELL_WIDTH_PX, MARGIN_PX + row * CELL_HEIGHT_PX)
            picture.paste(picture_of_cell(screen.buffer[row][column]), corner)
    if key:
        draw_key(picture, key)
    return picture


def frames_of(path):
    """The screen after every FRAME_MS of an asciicast (version 2), and at its end."""
    with open(path, encoding='utf-8') as recording:
        header, *events = map(json.loads, recording)
    screen = pyte.Screen(header['width'], header['height'])
    terminal = pyte.Stream(screen)

    # Keys at the very start only set the recording up.
    keys_ms = [time_s * 1000 for time_s, kind, _ in events if kind == 'm']
    first_key_ms = next((key_ms for key_ms in keys_ms if key_ms >= LEAD_IN_MS), 0)
    frame_ms = max(first_key_ms - LEAD_IN_MS, FRAME_MS)
    frames, key, key_until_ms = [], None, 0
    for time_s, kind, text in events:
        while frame_ms < time_s * 1000:
            frames.append(picture_of_screen(screen, key if frame_ms < key_until_ms else None))
            frame_ms += FRAME_MS
        if kind == 'o':
            terminal.feed(text)
        elif kind == 'm':
            key, key_until_ms = text, time_s * 1000 + KEY_SHOWN_MS
    return frames + [picture_of_screen(screen)]


def with_one_palette(frames):
    """If all frames share their colours, a GIF needs to store only the pixels that change."""
    samples = frames[::10]
    width, height = frames[0].size
    sheet = Image.new('RGB', (width, height * len(samples)))
    for index, frame in enumerate(samples):
        sheet.paste(frame, (0, index * height))

    palette = sheet.quantize(255, method=Image.Quantize.MAXCOVERAGE)
    return [frame.quantize(palette=palette, dither=Image.Dither.NONE) for frame in frames]


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    first, *others = with_one_palette(frames_of(sys.argv[1]))
    first.save(sys.argv[2], save_all=True, append_images=others, loop=0,
               duration=[FRAME_MS] * len(others) + [LAST_FRAME_MS])


if __name__ == '__main__':
    main()
