import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { topologyText } from '../../../text/topology-text.ts';
import type { Box, Size } from './layout.ts';

const ZOOM_MIN = 0.1;
const ZOOM_MAX = 2;
const ZOOM_STEP = 1.25;

/** Converts a size or a box to a style. */
export const boxStyle = ({ left = 0, top = 0, width = 0, height = 0 }: Partial<Box> = {}) => ({
  left: `${left}px`,
  top: `${top}px`,
  width: `${width}px`,
  height: `${height}px`,
});

interface ViewportProps {
  readonly content: Size;
  readonly onResize: (view: Size) => void;
  readonly legend: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A zoomable view. It pans by native scrolling, so touch and arrow keys work, and a focused node scrolls into view. */
export function Viewport({ content, onResize, legend, children }: ViewportProps) {
  const ref = useRef<HTMLElement>(null);
  const [camera, setCamera] = useState({ zoom: 1, left: 0, top: 0 });
  const { zoom } = camera;
  useLayoutEffect(() => {
    ref.current?.scrollTo(camera.left, camera.top);
  }, [camera]);
  useLayoutEffect(() => {
    const measure = () => ref.current && onResize({ width: ref.current.clientWidth, height: ref.current.clientHeight });
    measure();
    window.addEventListener('resize', measure);
    return () => window.removeEventListener('resize', measure);
  }, [onResize]);

  /** Keeps the point under the pointer, or else the centre, in place. */
  const zoomTo = (wanted: number, pointer?: MouseEvent): void => {
    if (ref.current === null) return;
    const { scrollLeft, scrollTop } = ref.current;
    const { left, top, width, height } = ref.current.getBoundingClientRect();
    const [x, y] = pointer === undefined ? [width / 2, height / 2] : [pointer.clientX - left, pointer.clientY - top];
    const next = Math.min(ZOOM_MAX, Math.max(ZOOM_MIN, wanted));
    setCamera({ zoom: next, left: ((scrollLeft + x) * next) / zoom - x, top: ((scrollTop + y) * next) / zoom - y });
  };
  const fit = (): void => {
    if (ref.current !== null)
      zoomTo(Math.min(1, ref.current.clientWidth / content.width, ref.current.clientHeight / content.height));
  };
  const onKeyDown = ({ key, ctrlKey, metaKey }: KeyboardEvent): void => {
    const next = { '+': zoom * ZOOM_STEP, '=': zoom * ZOOM_STEP, '-': zoom / ZOOM_STEP, '0': 1 }[key];
    if (next !== undefined && !ctrlKey && !metaKey) zoomTo(next);
  };
  const onWheel = (event: WheelEvent): void => {
    // Browsers also report a pinch on a touchpad as Ctrl + wheel.
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoomTo(zoom * ZOOM_STEP ** Math.max(-1, Math.min(1, -event.deltaY / 25)), event);
  };
  const startDrag = ({ target, pointerType, pointerId, button }: PointerEvent): void => {
    if (pointerType === 'mouse' && button === 0 && target instanceof Element && target.closest('a, button') === null)
      ref.current?.setPointerCapture(pointerId);
  };
  const drag = ({ pointerId, movementX, movementY }: PointerEvent): void => {
    if (ref.current?.hasPointerCapture(pointerId)) ref.current.scrollBy(-movementX, -movementY);
  };
  return (
    <div class="graph">
      <div class="graph-tools">
        {legend}
        <div class="row">
          {' '}
          <button type="button" aria-label={topologyText('zoomOut')} onClick={() => zoomTo(zoom / ZOOM_STEP)}>
            −
          </button>
          <button type="button" title={topologyText('actualSize')} onClick={() => zoomTo(1)}>
            {Math.round(zoom * 100)}%
          </button>
          <button type="button" aria-label={topologyText('zoomIn')} onClick={() => zoomTo(zoom * ZOOM_STEP)}>
            +
          </button>
          <button type="button" onClick={fit}>
            {topologyText('fit')}
          </button>
        </div>
      </div>
      <section
        ref={ref}
        class="graph-view"
        aria-label={topologyText('graph')}
        tabIndex={-1}
        onKeyDown={onKeyDown}
        onWheel={onWheel}
        onPointerMove={drag}
      >
        <div
          class="graph-extent"
          style={boxStyle({ width: content.width * zoom, height: content.height * zoom })}
          onPointerDown={startDrag}
        >
          <div class="graph-content" style={{ transform: `scale(${zoom})` }}>
            {children}
          </div>
        </div>
      </section>
    </div>
  );
}
