"""Invented systems, their incidents and their quiet times, to measure how often `oklog changes` is right."""
