package io.byssus.runtime.config;

/**
 * A setting that names something which is declared elsewhere; see {@link Section#reference}.
 *
 * @param kind what it names
 * @param name its name
 * @param line where the setting stands, counted from 1
 * @param column where in the line, counted from 1
 */
public record SettingReference(String kind, String name, int line, int column) {}
