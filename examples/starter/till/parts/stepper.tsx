import { Minus, Plus } from "lucide-react";

export const Stepper = ({
  name,
  value,
  onChange,
}: {
  name: string;
  value: number;
  onChange: (value: number) => void;
}) => (
  <span className="stepper">
    <button
      type="button"
      className="round"
      data-repeatable
      aria-label={`Remove one ${name}`}
      onClick={() => onChange(value - 1)}
    >
      <Minus />
    </button>
    <b>{value}</b>
    <button
      type="button"
      className="round"
      data-repeatable
      aria-label={`Add one ${name}`}
      onClick={() => onChange(value + 1)}
    >
      <Plus />
    </button>
  </span>
);
