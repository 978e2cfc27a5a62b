#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A test's click reaches its element exactly once, even if the page changes under the pointer."""
from browser import Browser
from rig.stage import Stage, main, must

PAGE = """
document.body.innerHTML = "<p hidden><button>Remove</button></p><p><button>Review</button></p>";
const [other, wanted] = document.querySelectorAll("button");
const move = () => (other.parentNode.hidden = false);
window.clicked = [];
document.onclick = ({ target }) => clicked.push(target.textContent);
"""
CHANGES = ("", "move()", "other.disabled = true; move()",
           "wanted.replaceWith(wanted.cloneNode(true))")


def test():
    with Stage("browser-clicks") as stage, Browser(stage.folder, stage.folder) as browser:
        for event in ("pointermove", "mousedown"):
            for change in CHANGES:
                browser.run(f"{PAGE} wanted.on{event} = () => {{ {change} }};")
                browser.click("Review")
                clicked = browser.run("return clicked")
                must(clicked == ["Review"], f"{change} at {event}: {clicked}")


if __name__ == "__main__":
    main(test)
